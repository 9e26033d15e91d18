---- MODULE paxos ----
\* The Paxos of global-state.js, with the same states.
EXTENDS Integers, FiniteSets
VARIABLES acceptors, sent

Ids == 0..2
Pairs == {{0, 1}, {0, 2}, {1, 2}}
Ballots == 0..2
Values == 1..2
None == -1
NoValue == 0

PrepareKind == 0
PromiseKind == 1
AcceptKind == 2
AcceptedKind == 3

Init ==
  /\ acceptors = [i \in Ids |-> [promised |-> None, voted |-> None, value |-> NoValue]]
  /\ sent = {}

Send(kind, ballot, from, voted, value) ==
  sent' = sent \cup
    {[kind |-> kind, ballot |-> ballot, from |-> from, voted |-> voted, value |-> value]}

MayPropose(ballot, value) ==
  \E quorum \in Pairs :
    LET promises == {m \in sent : m.kind = PromiseKind /\ m.ballot = ballot /\ m.from \in quorum}
    IN  /\ Cardinality(promises) = 2
        /\ \E latest \in promises :
             /\ \A other \in promises : other.voted <= latest.voted
             /\ latest.voted = None \/ latest.value = value

Prepare(ballot) ==
  /\ Send(PrepareKind, ballot, None, None, NoValue)
  /\ UNCHANGED acceptors

Propose(ballot) ==
  /\ ~\E m \in sent : m.kind = AcceptKind /\ m.ballot = ballot
  /\ \E value \in Values :
       \* Without "= TRUE", TLC generates the next state once for each quorum.
       /\ MayPropose(ballot, value) = TRUE
       /\ Send(AcceptKind, ballot, None, None, value)
  /\ UNCHANGED acceptors

Promise(m) ==
  /\ m.kind = PrepareKind
  /\ \E i \in Ids :
       /\ m.ballot > acceptors[i].promised
       /\ acceptors' = [acceptors EXCEPT ![i].promised = m.ballot]
       /\ Send(PromiseKind, m.ballot, i, acceptors[i].voted, acceptors[i].value)

Vote(m) ==
  /\ m.kind = AcceptKind
  /\ \E i \in Ids :
       /\ m.ballot >= acceptors[i].promised
       /\ acceptors' =
            [acceptors EXCEPT ![i] = [promised |-> m.ballot, voted |-> m.ballot, value |-> m.value]]
       /\ Send(AcceptedKind, m.ballot, i, None, m.value)

Next ==
  \/ \E ballot \in Ballots : Prepare(ballot) \/ Propose(ballot)
  \/ \E m \in sent : Promise(m) \/ Vote(m)

IsChosen(value) ==
  \E ballot \in Ballots :
    Cardinality({m \in sent : m.kind = AcceptedKind /\ m.ballot = ballot /\ m.value = value}) >= 2

IsSafe == ~\A value \in Values : IsChosen(value)
====
