package dev.muster.service.problem;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.muster.access.permission.Grant;
import dev.muster.access.role.Role;
import dev.muster.access.role.Roles;
import dev.muster.access.token.Tokens;
import dev.muster.config.application.process.ManualProcesses;
import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.application.process.Reading;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.rights.ProcessCredentials;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.LocalStore;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Records Spring processes in the namespace {@code shop}. Each token has a role of its name. */
public record TeamProcesses(LocalStore store) {
  public void grant(String token, String... grants) {
    var all =
        Stream.of(grants).map(at -> Grant.parseLine(at.replace(" ", " /namespaces/shop/configs/")));
    submit(Roles.changesToStore(new Role(token, "", all.toList())));
  }

  public void createToken(String name, Long expiresMillis) {
    submit(Tokens.changesToCreate(name, "0".repeat(64), List.of(name), "", expiresMillis));
  }

  public Identity start(String application, String token, boolean mayRegister) {
    return start(application, Tokens.get(store.local(), token).identity(), mayRegister);
  }

  Identity start(
      String application, dev.muster.access.identity.Identity caller, boolean mayRegister) {
    var credential = ProcessCredentials.of(store.local(), caller, true, "");
    var identity =
        new Identity(
            application + "@" + caller.name(),
            application,
            "",
            "rest",
            Kind.OWN,
            Map.of(),
            mayRegister,
            credential);
    var client = ClientSpec.of("shop", application, List.of()).throughConfigServer();
    var processes = new ManualProcesses(store);
    processes.record("shop", identity, Reading.ofEffective(client, new TreeMap<>()));
    processes.flush();
    return identity;
  }

  void submit(List<Change> changes) {
    assertInstanceOf(
        Reply.Done.class, store.submit(new Command.Transact(List.of(), changes)).join());
  }
}
