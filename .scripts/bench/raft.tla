---- MODULE raft ----
\* The Raft of global-state.js, with the same states.
EXTENDS Integers, FiniteSets, Sequences
VARIABLES servers, committed

Ids == 0..2
Majorities == {quorum \in SUBSET Ids : Cardinality(quorum) >= 2}
TermMax == 4
EntriesMax == 3

Init ==
  /\ servers = [i \in Ids |-> [term |-> 0, leads |-> FALSE, log |-> <<>>]]
  /\ committed = <<>>

LastTerm(log) == IF log = <<>> THEN 0 ELSE log[Len(log)]

IsPrefix(prefix, log) == Len(prefix) <= Len(log) /\ SubSeq(log, 1, Len(prefix)) = prefix

MayVote(voter, candidate) ==
  /\ voter.term <= candidate.term
  /\ \/ LastTerm(candidate.log) > LastTerm(voter.log)
     \/ LastTerm(candidate.log) = LastTerm(voter.log) /\ Len(candidate.log) >= Len(voter.log)

Elect(i) ==
  /\ servers[i].term < TermMax
  /\ \E quorum \in Majorities :
       /\ i \in quorum
       \* "= TRUE" makes TLC evaluate the condition as a value, without branching on its disjuncts.
       /\ (\A j \in quorum : MayVote(servers[j], servers[i])) = TRUE
       /\ servers' = [j \in Ids |->
            IF j \in quorum
            THEN [term |-> servers[i].term + 1, leads |-> j = i, log |-> servers[j].log]
            ELSE servers[j]]
  /\ UNCHANGED committed

AppendEntry(i) ==
  /\ servers[i].leads
  /\ Len(servers[i].log) < EntriesMax
  /\ servers' = [servers EXCEPT ![i].log = Append(@, servers[i].term)]
  /\ UNCHANGED committed

Copy(i) ==
  /\ servers[i].leads
  /\ \E j \in Ids \ {i} :
       /\ servers[j].term <= servers[i].term
       /\ servers' = [servers EXCEPT ![j] = [servers[i] EXCEPT !.leads = FALSE]]
  /\ UNCHANGED committed

Replicas(i) ==
  {j \in Ids : servers[j].term = servers[i].term /\ IsPrefix(servers[i].log, servers[j].log)}

Commit(i) ==
  /\ servers[i].leads
  /\ LastTerm(servers[i].log) = servers[i].term
  /\ Cardinality(Replicas(i)) >= 2
  /\ committed' = IF IsPrefix(servers[i].log, committed) THEN committed ELSE servers[i].log
  /\ UNCHANGED servers

Next == \E i \in Ids : Elect(i) \/ AppendEntry(i) \/ Copy(i) \/ Commit(i)

IsSafe ==
  \A i \in Ids :
    \/ ~servers[i].leads
    \/ servers[i].term < LastTerm(committed)
    \/ IsPrefix(committed, servers[i].log)
====
