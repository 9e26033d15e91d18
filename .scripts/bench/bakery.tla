---- MODULE bakery ----
\* The bakery algorithm of global-state.js, with the same states.
EXTENDS Integers, FiniteSets
VARIABLE customers

Ids == 0..2
TicketMax == 9

Init == customers = [i \in Ids |-> [at |-> "idle", ticket |-> 0, max |-> 0, todo |-> {}]]

Max(a, b) == IF a > b THEN a ELSE b

MayPass(i, j) ==
  /\ customers[j].at # "choosing"
  /\ \/ customers[j].ticket = 0
     \/ customers[i].ticket < customers[j].ticket
     \/ customers[i].ticket = customers[j].ticket /\ i < j

Enter(i) ==
  /\ customers[i].at = "idle"
  /\ customers' = [customers EXCEPT ![i].at = "choosing", ![i].max = 0, ![i].todo = Ids \ {i}]

Read(i) ==
  /\ customers[i].at = "choosing"
  /\ \E j \in customers[i].todo :
       customers' = [customers EXCEPT ![i].max = Max(@, customers[j].ticket), ![i].todo = @ \ {j}]

Draw(i) ==
  /\ customers[i].at = "choosing"
  /\ customers[i].todo = {}
  /\ \E ticket \in (customers[i].max + 1)..(customers[i].max + 2) :
       /\ ticket <= TicketMax
       /\ customers' =
            [customers EXCEPT ![i].at = "waiting", ![i].ticket = ticket, ![i].todo = Ids \ {i}]

Pass(i) ==
  /\ customers[i].at = "waiting"
  /\ \E j \in customers[i].todo :
       \* Without "= TRUE", TLC generates the next state once for each true disjunct.
       /\ MayPass(i, j) = TRUE
       /\ customers' = [customers EXCEPT ![i].todo = @ \ {j}]

Serve(i) ==
  /\ customers[i].at = "waiting"
  /\ customers[i].todo = {}
  /\ customers' = [customers EXCEPT ![i].at = "served"]

Leave(i) ==
  /\ customers[i].at = "served"
  /\ customers' = [customers EXCEPT ![i].at = "idle", ![i].ticket = 0]

Next == \E i \in Ids : Enter(i) \/ Read(i) \/ Draw(i) \/ Pass(i) \/ Serve(i) \/ Leave(i)

IsSafe == Cardinality({i \in Ids : customers[i].at = "served"}) <= 1
====
