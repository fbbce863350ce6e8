/* Three voters that give up records which change nothing: no-op records, and the record that opens an epoch.
 * docs/internals/models.md has the bounds and the assumptions.
 *
 * check: -DLOSSES -DLEADERS=4
 * check: -DRESTORE -DLEADERS=3
 * broken: -DLOSSES -DLEADERS=4 -DLOSES_OPENING breaks leaderHasDecisions in IdleRecordTests.FileCopy_LacksTheEnd_IsALossUnlessItWasIdle
 * broken: -DRESTORE -DLEADERS=3 -DDEFENDS_ALL breaks idleJoins in IdleRecordTests.Restore_NewestIsAheadByIdleRecords_Joins
 * broken: -DRESTORE -DLEADERS=3 -DDEFENDS_NOTHING breaks decisionsStay in IdleRecordTests.Restore_NewestIsAheadByADecision_Stops
 */
#define NODES 3
#define LENGTH 4
#define OPENING 0
#define NOOP 1
#define DECISION 2

/* A record names its leadership and its kind, so equal records at one offset have equal checksums. */
#define record(leadership, kind) (4 * (leadership) + (kind))
#define at(n, offset) records[(n) * LENGTH + (offset)]
#define kindAt(n, offset) (at(n, offset) % 4)
#define epochAt(n, offset) epochOf[at(n, offset) / 4]
#define lastEpoch(n) epochAt(n, end[n] - 1)
#define rank(n) (8 * lastEpoch(n) + end[n])
#define lesser(a, b) ((a) < (b) -> (a) : (b))
#define me ((_pid - 1) / NODES)
#define peer ((_pid - 1) % NODES)
#ifdef LOSES_OPENING
#define mayLose(kind) (kind != DECISION)
#else
#define mayLose(kind) (kind == NOOP)
#endif
#if defined(DEFENDS_ALL)
#define isDefended(kind) true
#elif defined(DEFENDS_NOTHING)
#define isDefended(kind) false
#else
#define isDefended(kind) (kind == DECISION)
#endif

byte records[NODES * LENGTH], end[NODES] = 1, committed[NODES] = 1, epoch[NODES] = 1;  /* on the disk */
byte leads[NODES], leaderships = 1, epochOf[LEADERS + 1];
byte decided[LENGTH];                           /* the decisions that were ever committed */
byte restored;                                  /* the number of nodes that have got their older disk */
bool leaderHasDecisions = true, decisionsStay = true, idleJoins = true, oneHistory = true;
hidden byte i, common, theirs, kept, defended, stops, differs;
#define runs (restored == 0 || restored == NODES)

inline append(value) { at(me, end[me]) = value; end[me]++ }

inline cut(offset) {
  kept = offset; for (i : kept .. LENGTH - 1) { at(me, i) = 0 };
  end[me] = kept; committed[me] = lesser(committed[me], kept)
}

inline endOf(n, e, result) {                    /* MetadataLog.EndOffsetForEpoch */
  result = 0; for (i : 0 .. end[n] - 1) { result = (epochAt(n, i) <= e -> i + 1 : result) }
}

inline giveUp() {                               /* FollowerRole.KeepDecisions */
  stops = false; differs = false;
  for (i : kept .. defended - 1) { stops = stops || isDefended(kindAt(me, i)) };
  for (i : 0 .. end[me] - 1) { differs = differs || (kindAt(me, i) == DECISION && at(me, i) != at(peer, i)) };
#ifdef LOSSES
  differs = false;                              /* here nobody may stop */
#endif
  if
  :: stops -> idleJoins = differs; assert(idleJoins)
  :: else -> for (i : kept .. committed[me] - 1) { decisionsStay = kindAt(me, i) != DECISION; assert(decisionsStay) };
     cut(kept)
  fi
}

inline copy() {                                 /* one more record, and FetchServer.AdvanceHighWatermark */
  for (i : 0 .. end[me] - 1) { oneHistory = at(me, i) == at(peer, i); assert(oneHistory) };
  if :: end[me] < end[peer] -> append(at(peer, end[me])) :: else fi;
  if :: lastEpoch(me) == epoch[peer] && end[me] > committed[peer] -> committed[peer] = end[me] :: else fi;
  if :: committed[peer] > committed[me] -> committed[me] = lesser(committed[peer], end[me]) :: else fi;
#ifdef LOSSES
  for (i : 0 .. committed[peer] - 1) { decided[i] = (kindAt(peer, i) == DECISION -> at(peer, i) : decided[i]) }
#endif
}

/* One process for each pair of nodes. Any step may come late or never. */
proctype step() {
  do
  :: d_step { runs && me != peer && leaderships < LEADERS && end[me] < LENGTH && rank(me) >= rank(peer) ->
       epoch[me] = (epoch[me] > epoch[peer] -> epoch[me] : epoch[peer]) + 1; epoch[peer] = epoch[me];  /* an election */
       for (i : 0 .. LENGTH - 1) { leaderHasDecisions = !decided[i] || decided[i] == at(me, i); assert(leaderHasDecisions) };
       leaderships++; epochOf[leaderships] = epoch[me]; leads[me] = leaderships; leads[peer] = 0;
       append(record(leads[me], OPENING)) }
  :: d_step { runs && me == peer && leads[me] && end[me] < LENGTH -> append(record(leads[me], NOOP)) }
  :: d_step { runs && me == peer && leads[me] && end[me] < LENGTH -> append(record(leads[me], DECISION)) }
  :: d_step { runs && me != peer && leads[peer] && epoch[peer] >= epoch[me] ->       /* FetchServer.FindDivergence */
       epoch[me] = epoch[peer]; leads[me] = 0; endOf(peer, lastEpoch(me), theirs); common = epochAt(peer, theirs - 1);
       if
       :: common != lastEpoch(me) || theirs < end[me] ->
          endOf(me, common, kept); kept = lesser(kept, theirs); defended = committed[me]; giveUp()
       :: else ->
          if
          :: at(me, end[me] - 1) != at(peer, end[me] - 1) ->                         /* two leaders of one epoch */
             endOf(me, common - 1, kept); defended = end[me]; giveUp()
          :: else -> copy()
          fi
       fi; skip }
#ifdef LOSSES                                   /* MetadataLog.NoteFlushed: a start does not notice this loss */
  :: d_step { me == peer && end[me] > 1 && mayLose(kindAt(me, end[me] - 1)) -> leads[me] = 0; cut(end[me] - 1) }
#else                                           /* each node goes back by any number of records, and forgets its votes */
  :: d_step { me == peer && restored == me -> restored++; leads[me] = 0 }
  :: d_step { me == peer && restored == me && end[me] > 1 -> restored++; leads[me] = 0; cut(1); epoch[me] = 1 }
  :: d_step { me == peer && restored == me && end[me] > 2 -> restored++; leads[me] = 0; cut(2); epoch[me] = lastEpoch(me) }
  :: d_step { me == peer && restored == me && end[me] > 3 -> restored++; leads[me] = 0; cut(3); epoch[me] = lastEpoch(me) }
#endif
  od
}

init {                                          /* node 0 leads epoch 1, and all have its first record */
  byte n;
  atomic {
    epochOf[1] = 1; leads[0] = 1; for (n : 0 .. NODES - 1) { at(n, 0) = record(1, OPENING) };
    for (n : 1 .. NODES * NODES) { run step() }
  }
}
