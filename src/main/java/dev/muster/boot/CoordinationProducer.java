package dev.muster.boot;

import dev.muster.coordination.sync.Claims;
import dev.muster.duty.Heartbeats;
import dev.muster.ledger.Ledger;
import dev.muster.ledger.Steps;
import dev.muster.ledger.Turns;
import dev.muster.session.Sessions;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;

/** Makes the services of coordination: sessions, and what they coordinate by. */
class CoordinationProducer {
  @Produces
  @Singleton
  Sessions sessions(Ledger ledger, Heartbeats heartbeats) {
    return new Sessions(ledger, heartbeats);
  }

  @Produces
  @Singleton
  Steps steps(Ledger ledger) {
    return new Steps(ledger, new Turns());
  }

  @Produces
  @Singleton
  Claims claims(Steps steps) {
    return new Claims(steps);
  }
}
