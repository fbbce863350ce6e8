/* Votes and commits of the metadata quorum when one voter loses its disk, its quorum-state or the end of its log.
 * docs/internals/models.md has the bounds and the assumptions.
 *
 * check: -DNODES=2 -DFIRST=2 -DEPOCHS=4
 * check: -DNODES=3 -DFIRST=3 -DEPOCHS=3
 * check: -DNODES=4 -DFIRST=3 -DEPOCHS=2 -DCHANGES
 * check: -DNODES=4 -DFIRST=4 -DEPOCHS=2 -DCHANGES
 * check: -DNODES=5 -DFIRST=5 -DEPOCHS=2 -DFIXED_ROLES
 * broken: -DVOTES_AT_ONCE -DONLY_COMMITS breaks commitsSurvive in VotingScheduleTests.NewDisk_MeetsAStaleVoter_ElectsNobody
 * broken: -DVOTES_AT_ONCE -DONLY_LEADERS breaks oneLeaderInEpoch in VotingScheduleTests.LostVote_SecondCandidateAsks_IsNotGivenAgain
 * broken: -DACKS_AT_ONCE -DONLY_COMMITS breaks commitsSurvive in VotingScheduleTests.NewDisk_FindsAReplacedLeader_CommitsNothing
 * broken: -DASKS_NOBODY -DONLY_COMMITS breaks commitsSurvive in VotingScheduleTests.NewDisk_FindsAReplacedLeader_CommitsNothing
 * broken: -DCOPIES_NOTHING -DONLY_COMMITS breaks commitsSurvive in VotingScheduleTests.NewDisk_LeaderDiesDuringTheCopy_ElectsNobody
 * broken: -DNODES=5 -DFIRST=5 -DEPOCHS=2 -DFIXED_ROLES -DNO_WAIT -DONLY_COMMITS breaks commitsSurvive in VotingScheduleTests.LostVote_CandidateStillCountsIt_OldLeaderCommitsNothing
 * broken: -DNODES=4 -DFIRST=4 -DEPOCHS=2 -DCHANGES -DIGNORES_REMOVED -DONLY_COMMITS breaks commitsSurvive in VotingScheduleTests.LostVote_RemovedVoterStillCountsIt_OldLeaderCommitsNothing
 */
#ifndef NODES
#define NODES 3
#define FIRST 3                     /* the nodes below this number are the first voters */
#define EPOCHS 2
#endif
#ifdef FIXED_ROLES                  /* for five nodes: node 1 is the candidate, and node 2 loses its disk */
#define mayStand(n) (n == 1)
#define mayLose(n) (n == 2)
#else
#define mayStand(n) within(only(n), voters[n] | FIRST_VOTERS)     /* RaftLogState.CanLead: also a removed voter */
#define mayLose(n) true
#endif

/* Sets of nodes and of records are bits. A leader writes two records: one opens its epoch, and the next can change
 * the voters. Later records have higher bits, so the greater number is the better log. */
#define only(n) (1 << (n))
#define size(s) (((s) & 1) + ((s) >> 1 & 1) + ((s) >> 2 & 1) + ((s) >> 3 & 1) + ((s) >> 4 & 1))
#define within(part, whole) (((part) & ~(whole)) == 0)
#define opening(e) only(2 * (e) - 2)
#define second(e) only(2 * (e) - 1)
#define FIRST_VOTERS (only(FIRST) - 1)
#define majority(s, n) (2 * size((s) & voters[n]) > size(voters[n]))
#define NOBODY 7

mtype = { follower, candidate, leader };
mtype role[NODES] = follower;
byte epoch[NODES] = 1, records[NODES] = 1, voters[NODES] = FIRST_VOTERS;   /* on the disk */
bool voted[NODES] = true;
byte granted[NODES], agreed[NODES];             /* ElectionTally: the full votes, and all votes */
byte hasOpening[NODES], hasSecond[NODES];       /* LeaderProgress */
byte forgetful = NOBODY;                        /* the node with Amnesia */
byte heard, heardLate, confirming;              /* CatchUp */
bool hasLeadersLog;
byte oldCandidates;                             /* candidacies that began before the loss, and have not ended */
bool hadLoss;
byte committed = 1, ledEpochs = 2;              /* what has ever happened */
bool oneLeaderInEpoch = true, commitsSurvive = true;
byte i;
#define me ((_pid - 1) / NODES)
#define peer ((_pid - 1) % NODES)

#ifdef VOTES_AT_ONCE
#define voteCounts(n) true
#else
#define voteCounts(n) (n != forgetful)
#endif
#ifdef ACKS_AT_ONCE
#define fetchCounts(n) true
#else
#define fetchCounts(n) (n != forgetful)
#endif
#ifdef NO_WAIT
#define candidaciesEnded true
#else
#define candidaciesEnded (oldCandidates == 0)
#endif
#if defined(CHANGES) && !defined(IGNORES_REMOVED)
#define knowsAllCandidates (!within(only(me), voters[me]) || (epoch[me] == 1 && within(FIRST_VOTERS, voters[me])))
#else
#define knowsAllCandidates true
#endif
#define allOthers(s) within(voters[me], (s) | only(me))
#define leaderIsLatest ((knowsAllCandidates && allOthers(heard)) || allOthers(heardLate) || majority(confirming, me))
#if defined(ASKS_NOBODY)
#define caughtUp hasLeadersLog
#elif defined(COPIES_NOTHING)
#define caughtUp leaderIsLatest
#else
#define caughtUp (hasLeadersLog && leaderIsLatest)
#endif

inline enter(e) {                               /* RoleState.Enter */
  voted[me] = voted[me] && e == epoch[me]; epoch[me] = e; role[me] = follower;
  granted[me] = 0; agreed[me] = 0; hasOpening[me] = 0; hasSecond[me] = 0; oldCandidates = oldCandidates & ~only(me);
  if :: me == forgetful -> heard = 0; heardLate = 0; confirming = 0; hasLeadersLog = false :: else fi
}

inline vote(c) {                                /* Elections.OnVote */
  voted[me] = true; agreed[c] = agreed[c] | only(me); granted[c] = granted[c] | (voteCounts(me) -> only(me) : 0)
}

inline commit(prefix) {                         /* FetchServer.AdvanceHighWatermark */
  commitsSurvive = within(committed, prefix) || within(prefix, committed); committed = committed | prefix;
#ifndef ONLY_LEADERS
  assert(commitsSurvive)
#endif
}

inline lose(e, keepsVote, kept) {               /* QuorumStateFile and MetadataLog at the start */
  enter(e); voted[me] = keepsVote; voters[me] = (kept == records[me] -> voters[me] : FIRST_VOTERS); records[me] = kept;
  forgetful = me; hadLoss = true;
  for (i : 0 .. NODES - 1) { oldCandidates = oldCandidates | (role[i] == candidate -> only(i) : 0) }; i = 0
}

inline endAmnesia() { enter(epoch[me]); forgetful = NOBODY; oldCandidates = 0 }      /* RoleState.EndAmnesia */

/* One process for each pair of nodes. Any step may come late or never, which covers cuts, pauses and crashes. */
proctype step() {
  do
  :: d_step { me == peer && mayStand(me) && epoch[me] < EPOCHS ->                    /* RoleState.BecomeCandidate */
       enter(epoch[me] + 1); role[me] = candidate; vote(me) }
  :: d_step { me == peer && role[me] == candidate &&                                 /* ElectionTally.IsWon */
       (majority(granted[me], me) || within(voters[me], agreed[me])) ->
       oneLeaderInEpoch = !within(only(epoch[me]), ledEpochs); ledEpochs = ledEpochs | only(epoch[me]);
#ifndef ONLY_COMMITS
       assert(oneLeaderInEpoch);
#endif
       if :: me == forgetful -> endAmnesia() :: else -> enter(epoch[me]) fi;
       role[me] = leader; records[me] = records[me] | opening(epoch[me]); hasOpening[me] = only(me) }
  :: d_step { me == peer && within(only(me), oldCandidates) -> enter(epoch[me]) }    /* Elections.Poll: a timeout */
  :: d_step { me == peer && role[me] == leader && !hasSecond[me] ->                  /* LeaderAppends */
       records[me] = records[me] | second(epoch[me]); hasSecond[me] = only(me) }
#ifdef CHANGES
  :: d_step { role[me] == leader && !hasSecond[me] && majority(hasOpening[me], me) && /* VoterChanges */
       size(voters[me] ^ only(peer)) >= 3 -> voters[me] = voters[me] ^ only(peer);
       records[me] = records[me] | second(epoch[me]); hasSecond[me] = only(me) }
#endif
  :: d_step { epoch[peer] > epoch[me] -> enter(epoch[peer]) }                        /* RoleState.Learn */
  :: d_step { role[peer] == candidate && epoch[peer] == epoch[me] && !voted[me] &&   /* Elections.CanGrantVote */
       records[peer] >= records[me] -> enter(epoch[me]); vote(peer) }
  :: d_step { me != peer && role[peer] == leader && epoch[peer] == epoch[me] ->      /* FollowerRole.OnFetchResponse */
       if :: role[me] != follower -> enter(epoch[me]) :: else fi;
       records[me] = records[peer]; voters[me] = voters[peer]; hasLeadersLog = hasLeadersLog || me == forgetful;
       if
       :: fetchCounts(me) -> hasOpening[peer] = hasOpening[peer] | only(me);
          hasSecond[peer] = (hasSecond[peer] -> hasSecond[peer] | only(me) : 0)
       :: else
       fi;
       if
       :: majority(hasSecond[peer], peer) -> commit(records[peer])
       :: majority(hasOpening[peer], peer) -> commit(records[peer] & ~second(epoch[peer]))
       :: else
       fi }
  :: d_step { me == forgetful && me != peer && role[me] == follower && epoch[peer] <= epoch[me] ->  /* CatchUp.OnHeard */
       heard = heard | only(peer); heardLate = heardLate | (candidaciesEnded -> only(peer) : 0);
       confirming = confirming | (candidaciesEnded && epoch[peer] == epoch[me] -> only(peer) : 0) }
  :: d_step { me == peer && me == forgetful && caughtUp -> endAmnesia() }            /* CatchUp.IsComplete */
  :: atomic { me == peer && !hadLoss && mayLose(me) ->
       if
       :: lose(0, false, 0)                                                          /* a new disk */
       :: lose(epoch[me], voted[me], 1)                                              /* a damaged log */
       :: lose((records[me] >= opening(4) -> 4 : (records[me] >= opening(3) -> 3 :   /* no quorum-state */
            (records[me] >= opening(2) -> 2 : 1))), false, records[me])
       fi }
  od
}

init {                                          /* node 0 leads epoch 1, and all have its first record */
  atomic { role[0] = leader; hasOpening[0] = FIRST_VOTERS; for (i : 1 .. NODES * NODES) { run step() }; i = 0 }
}
