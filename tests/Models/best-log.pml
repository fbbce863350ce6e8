/*
 * One partition with three replicas: the ISR, the ELR and the election of the best log (KIP-966).
 * docs/internals/models.md gives the bounds. A record is the leader epoch in which it was written.
 *
 * check: -DNEW_DISKS -DCONFIG
 * check: -DNEW_DISKS -DFLUSH -DRESTORE -DWRITES=2
 * check: -DDELETE -DCONFIG -DWRITES=2
 *
 * Each of these leaves out a rule:
 * broken: -DCRASH_STAYS_ELIGIBLE breaks eligible_has_all in BestLogSeedTests.EligibleReplica_LosesRecords_IsNotElected
 * broken: -DEPOCH_ONLY breaks members_lose_nothing in BestLogSeedTests.LostBranch_HasTheLatestEpoch_Loses
 * broken: -DCONFIG -DCONFIG_FORGETS breaks members_lose_nothing in BestLogSeedTests.LostBranch_AfterAConfigChange_Loses
 * broken: -DFLUSH -DRESTORE -DONE_DISK breaks intact_disks_win in BestLogSeedTests.RestoredDisk_StartsFirst_Waits
 * broken: -DDELETE -DSTART_IN_MEMORY breaks deletion_lasts in BestLogSeedTests.Deletion_AllAreKilledAtOnce_Lasts
 * broken: -DDELETE -DSTART_IGNORED breaks deletion_lasts in BestLogSeedTests.Deletion_OneReplicaMissedIt_Lasts
 *
 * Each of these asks for more than the product promises:
 * broken: -DANY_COPY -DCONFIG breaks any_copy_wins in BestLogSeedTests.OnlyMember_LosesARecord_OtherCopyIsSetAside
 * broken: -DANY_COPY -DNEW_DISKS breaks any_copy_wins in BestLogSeedTests.AllMembers_GetNewDisks_OtherCopyIsSetAside
 */
#ifndef WRITES
#define WRITES 3
#endif
#define LENGTH 2
#define NONE 3
#define ALL 7

#define only(r) (1 << (r))
#define has(set, r) (((set) >> (r)) & 1)
#define count(set) (has(set, 0) + has(set, 1) + has(set, 2))
#define min(a, b) ((a) < (b) -> (a) : (b))
#define each(r) for (r : 0 .. 2)

/* The logs of the replicas, and as a fourth the committed records. 0 is no record. */
#define COMMITTED 3
byte records[4 * LENGTH], end[4], start[3], watermark[3];
#define at(r, offset) records[(r) * LENGTH + (offset)]
#define same(a, b, offset) (at(a, offset) && at(a, offset) == at(b, offset))
#define common(a, b) (same(a, b, 0) -> 1 + same(a, b, 1) : 0)
#define holds(r) common(r, COMMITTED)
#define epoch_before(r, offset) ((offset) > start[r] -> at(r, (offset) - 1) : 0)
#define last_epoch(r) epoch_before(r, end[r])

/* PartitionRegistration. The members are its ISR, ELR and LastKnownElr together. */
byte leader = 0, epoch = 1, isr = ALL, elr, members = ALL, min_isr = 2;
byte flushed; /* the replicas with a FlushMarker */

/* What really happened. No rule reads this. */
byte in_sync = ALL, restored, deleted[3], writes;
bool has_written;

hidden byte i, reported, older, later, shared, refuted, is_complete, best;
hidden byte eligible_has_all, members_lose_nothing, intact_disks_win, deletion_lasts, any_copy_wins;

inline cut(r, offset) {
  end[r] = offset;
  for (i : end[r] .. LENGTH - 1) { at(r, i) = 0 }
}

inline truncate(r, offset) {
  cut(r, offset);
  watermark[r] = min(watermark[r], end[r]);
  start[r] = min(start[r], end[r]);
  deleted[r] = min(deleted[r], end[r])
}

/* PartitionChangeBuilder.TargetElr and LastKnownElr */
inline set_isr(target) {
  elr = elr | isr;
  isr = target;
  if
  :: count(isr) >= min_isr -> elr = 0; members = isr; in_sync = isr
  :: else -> elr = elr & ~isr; members = members | isr; in_sync = in_sync | isr
  fi;
  leader = (has(isr, leader) -> leader : NONE)
}

/* An epoch without records leaves no trace, so its number is used again. */
inline lead(r) {
  leader = r;
  epoch = epoch + has_written;
  has_written = false;
  set_isr(isr | only(r))
}

/* LogLoader keeps the records up to an offset. ClusterControl.Register sees an unclean stop. */
inline restart(r, offset) {
  truncate(r, offset);
#ifdef START_IN_MEMORY
  start[r] = 0;
#endif
  set_isr(isr & ~only(r));
#ifndef CRASH_STAYS_ELIGIBLE
  elr = elr & ~only(r)
#endif
}

/* RecoveryCase.IsComplete */
#ifdef ONE_DISK
#define is_confirmed(r) true
#else
#define allows(other, r) (!has(reported, other) || watermark[other] <= end[r])
#define is_confirmed(r) (count(reported & flushed) > 1 && allows(0, r) && allows(1, r) && allows(2, r))
#endif
#define has_all_records(r) (has(reported & flushed & members, r) && is_confirmed(r))

#ifdef START_IGNORED
#define rank(r) (16 * last_epoch(r) + 4 * end[r])
#else
#define rank(r) (16 * last_epoch(r) + 4 * end[r] + start[r])
#endif

/* LogRanking.Refutes */
inline refute() {
  shared = min((has(members, older) -> end[older] : watermark[older]), end[later]);
  if
  :: start[older] >= end[later] ->
     refuted = has(members, older) ||
       !(has(members, later) || (last_epoch(older) && epoch_before(later, watermark[later]) > last_epoch(older)))
  :: else ->
     refuted = !has(members, later) && shared > watermark[later] &&
       epoch_before(older, shared) && epoch_before(older, shared) != epoch_before(later, shared)
  fi
}

/* LogRanking.Best. Any replica can be the first of the assignment, which decides between equals. */
inline find_best(first) {
  best = NONE;
  each(later) {
    refuted = !has(reported, later);
#ifndef EPOCH_ONLY
    each(older) {
      if
      :: !refuted && has(reported, older) && last_epoch(older) < last_epoch(later) -> refute()
      :: else
      fi
    }
#endif
    best = (!refuted && (best == NONE || rank(later) + (later == first) > rank(best)) -> later : best)
  }
}

/* A restored disk and a stale replica can look complete together. Nothing is promised after such an election. */
#define is_misled (restored && reported != ALL && holds(best) < end[COMMITTED])

inline check_best() {
  each(i) {
    /* The winner has each committed record that a replica of the last full ISR still has. */
    members_lose_nothing = !has(in_sync, i) || holds(best) >= holds(i) || holds(i) <= start[i] || is_misled;
    assert(members_lose_nothing);
    /* A restored disk costs no record that both other replicas have. */
    intact_disks_win = !has(restored, i) || holds(best) >= min(holds((i + 1) % 3), holds((i + 2) % 3));
    assert(intact_disks_win);
    /* A deletion that a member has confirmed holds, unless the winner has records that this member lacks. */
    deletion_lasts = !has(in_sync, i) || start[best] >= deleted[i] || common(best, i) < end[best];
    assert(deletion_lasts);
#ifdef ANY_COPY
    any_copy_wins = holds(best) >= holds(i);
    assert(any_copy_wins)
#endif
  }
}

#define me _pid
#define follows (leader != NONE && leader != me)
#define has_next(r) (!has(isr, r) || common(r, me) > watermark[me])

active [3] proctype replica() {
  do
  /* Partition.OnWriteQueued */
  :: d_step { leader == me && end[me] < LENGTH && writes < WRITES ->
       at(me, end[me]) = epoch; end[me]++; writes++; has_written = true; printf("%d writes\n", me) }
  /* FollowerStep.Truncate */
  :: d_step { follows && common(me, leader) < end[me] ->
       truncate(me, common(me, leader)); printf("%d truncates\n", me) }
  /* FollowerStep.Append */
  :: d_step { follows && common(me, leader) == end[me] ->
       if
       :: end[me] < end[leader] -> at(me, end[me]) = at(leader, end[me]); end[me]++
       :: else
       fi;
       watermark[me] = (watermark[leader] > watermark[me] -> min(watermark[leader], end[me]) : watermark[me]);
       printf("%d fetches\n", me) }
  /* ReplicationState.ProposeExpansion: the follower has the committed records and all of earlier epochs. */
  :: d_step { follows && !has(isr, me) && common(me, leader) == end[me] && end[me] >= watermark[leader] &&
         (end[me] == end[leader] || at(leader, end[me]) == epoch) ->
       set_isr(isr | only(me)); printf("%d joins the ISR\n", me) }
  /* ReplicationState.AdvanceHighWatermark */
  :: d_step { leader == me && count(isr) >= min_isr && has_next(0) && has_next(1) && has_next(2) ->
       watermark[me]++;
       for (i : end[COMMITTED] .. watermark[me] - 1) { at(COMMITTED, i) = at(me, i); end[COMMITTED]++ }
       printf("%d commits\n", me) }
  /* ReplicationState.ProposeShrink, PartitionControl.RemoveBroker */
  :: d_step { has(isr, me) -> set_isr(isr & ~only(me)); printf("%d leaves the ISR\n", me) }
  /* PartitionChangeBuilder.Choose */
  :: d_step { leader != me && has((isr -> isr : elr), me) ->
       printf("%d is elected\n", me);
       eligible_has_all = holds(me) == end[COMMITTED];
       assert(eligible_has_all);
       lead(me) }
  /* A crash. The checkpoint of the high watermark can be old. */
  :: d_step { restart(me, end[me]); printf("%d crashes\n", me) }
  :: d_step { watermark[me] > start[me] ->
       watermark[me]--; restart(me, end[me]); printf("%d crashes with an old checkpoint\n", me) }
#ifdef FLUSH
  /* FlushMarker.SetIfFlushed */
  :: d_step { has(isr, me) -> flushed = flushed | only(me); printf("%d is flushed\n", me) }
#else
  :: d_step { end[me] > start[me] -> restart(me, end[me] - 1); printf("%d loses power and a record\n", me) }
#endif
#ifdef NEW_DISKS
  /* PartitionControl.Replace */
  :: d_step { restart(me, 0);
       members = members & ~only(me); in_sync = in_sync & ~only(me); flushed = flushed & ~only(me);
       printf("%d gets a new disk\n", me) }
#endif
#ifdef RESTORE
  :: d_step { me == 0 && end[me] > 0 ->
       restart(me, end[me] - 1); restored = only(me); printf("%d gets an older snapshot\n", me) }
#endif
#ifdef DELETE
  /* RecordDeletion, FollowerStep.Append and LogStartSaver */
  :: d_step { leader != NONE && start[me] < watermark[me] && (leader == me || start[me] < start[leader]) ->
       start[me]++; deleted[me] = start[me]; printf("%d deletes a record\n", me) }
#endif
  od
}

/* PartitionChangeBuilder.ChooseUnclean. Replicas that are down do not report. */
inline recover(present, first) {
  reported = present;
  is_complete = reported == ALL || has_all_records(0) || has_all_records(1) || has_all_records(2);
  if
  :: is_complete && !(reported & elr) ->
     find_best(first);
     printf("%d has the best log of the set %d\n", best, reported);
     check_best();
     if
     :: is_misled
     :: else -> cut(COMMITTED, holds(best)); elr = 0; lead(best)
     fi
  :: else
  fi
}

active proctype controller() {
  byte present, first;
  do
  :: atomic { isr == 0 ->
       if
       :: present = ALL
       :: flushed -> select(present : 1 .. 6)
       fi;
       select(first : 0 .. 2);
       d_step { recover(present, first); present = 0; first = 0 } }
#ifdef CONFIG
  /* ElrReset */
  :: d_step { min_isr = 3 - min_isr; elr = 0; set_isr(isr);
#ifdef CONFIG_FORGETS
       members = isr;
#endif
       printf("min.insync.replicas is %d\n", min_isr) }
#endif
  od
}
