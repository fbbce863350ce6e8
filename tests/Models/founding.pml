/* Three voters, of which any can lose its disk, and any two empty ones can found the cluster id again.
 * docs/internals/models.md has the bounds and the assumptions.
 *
 * check: -DLOSSES=2
 * check: -DLOSSES=4
 * broken: -DLOSSES=2 -DEPOCHS_ONLY breaks oneHistory in HistoryTests.TwoNewVolumes_OldNodeComesLate_BothSidesNameTheOther
 * broken: -DLOSSES=2 -DGIVES_WAY breaks dataStays in HistoryTests.TwoNewVolumes_OldNodeComesLate_BothSidesNameTheOther
 */
#define NODES 3
#define EPOCHS 3
#define FOUNDINGS 3

/* A log has at most two records. The first is of epoch 1 in every founding. Each holds the number of its founding. */
byte first[NODES], second[NODES], secondEpoch[NODES], epoch[NODES];
bool leads[NODES];
bool hasHistory[NODES];                         /* HistoryFiles: it has seen the first record committed */
byte foundings, losses;
bool oneHistory = true, dataStays = true;
byte i;
#define me ((_pid - 1) / NODES)
#define peer ((_pid - 1) % NODES)

#if defined(EPOCHS_ONLY) || defined(GIVES_WAY)
#define admits true
#define keepsCommits false
#else
#define admits (!hasHistory[me] || !hasHistory[peer] || first[me] == first[peer])          /* HistoryGate.Admits */
#define keepsCommits hasHistory[me]                                                        /* FollowerRole */
#endif
#ifdef EPOCHS_ONLY
#define matches (first[me] != 0)
#else
#define matches (first[me] == first[peer])                                                 /* FetchServer */
#endif
#define later(a, b) (a > b -> a : b)

/* One process for each pair of nodes. Any step may come late or never, which covers any order and delay of starts. */
proctype step() {
  do
  :: d_step { me == peer && losses < LOSSES && first[me] != 0 ->
       losses++; first[me] = 0; second[me] = 0; secondEpoch[me] = 0; epoch[me] = 0;
       leads[me] = false; hasHistory[me] = false }
  :: d_step { me != peer && epoch[me] == 0 && epoch[peer] == 0 && foundings < FOUNDINGS ->   /* ElectionTally.CanFound */
       foundings++; first[me] = foundings; epoch[me] = 1; epoch[peer] = 1; leads[me] = true }
  :: d_step { me != peer && admits && first[me] != 0 && first[peer] != 0 &&                  /* Elections */
       secondEpoch[me] >= secondEpoch[peer] && later(epoch[me], epoch[peer]) < EPOCHS ->
       epoch[me] = later(epoch[me], epoch[peer]) + 1; epoch[peer] = epoch[me]; leads[me] = true; leads[peer] = false }
  :: d_step { me == peer && leads[me] && second[me] == 0 -> second[me] = first[me]; secondEpoch[me] = epoch[me] }
  :: d_step { me != peer && admits && leads[peer] && epoch[peer] >= epoch[me] &&             /* a fetch */
       (matches || !keepsCommits) ->
       epoch[me] = epoch[peer]; leads[me] = false;
       if
       :: matches -> hasHistory[peer] = true; hasHistory[me] = true
       :: else -> dataStays = !hasHistory[me]; assert(dataStays); first[me] = first[peer]; secondEpoch[me] = 0;
          second[me] = 0; hasHistory[me] = hasHistory[peer]
       fi;
       if :: secondEpoch[me] != secondEpoch[peer] -> second[me] = second[peer]; secondEpoch[me] = secondEpoch[peer]
          :: else
       fi;
       oneHistory = first[me] == first[peer] && (second[me] == 0 || second[me] == first[me]); assert(oneHistory) }
  od
}

init { atomic { for (i : 1 .. NODES * NODES) { run step() }; i = 0 } }
