package dev.muster.cli.plan;

import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.net.httpserver.HttpServer;
import dev.muster.cli.CliFixture;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.output.Terminal;
import dev.muster.cluster.Await;
import dev.muster.config.application.process.ProcessRecord;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each command's harmful change is refused, and then allowed with the option that is named. */
@QuarkusTest
class HarmfulChangesTest extends CliFixture {
  private static final String CART = "muster.include: shared/db.yaml\npool: 1\n";

  @Inject ReplicatedStore store;

  @BeforeEach
  void startTheApplications() throws IOException {
    attached = new Terminal.Attached(false, false);
    put("application.yaml", "region: east\n");
    put("shared/db.yaml", "host: db\n");
    put("cart.yaml", CART);
    put("pay.yaml", "pool: 1\n");
    for (String app : List.of("cart", "pay")) {
      String client = app + "@1";
      given().header("Muster-Client", client).get(api("/effective/" + app)).then().statusCode(200);
      Await.until(
          "the process is recorded",
          () -> ProcessRecord.nodesOf(store.local(), namespace, client).findAny().isPresent());
    }
  }

  /** Returns the revision. */
  private String put(String item, String text) throws IOException {
    return ok("config", "put", item, file("upload", text), "--json")
        .json()
        .path("revision")
        .asText();
  }

  private String get(String item) {
    return ok("config", "get", item).out();
  }

  private Run passes(String line) {
    return exits(0, line.split(" "));
  }

  /** Checks that a command changes nothing, and ends with the option that allows it. */
  private Run refused(String harms, String line) {
    String before =
        passes("changes").out() + passes("request list").out() + passes("rollout list").out();
    Run run = exits(3, line.split(" "));
    assertContains("add --allow " + harms + "\n", run.err());
    assertFalse(run.err().matches("(?s).*\\w=\\w.*"), run::err);
    assertEquals(
        before,
        passes("changes").out() + passes("request list").out() + passes("rollout list").out());
    return run;
  }

  @Test
  void anEmptyStandardInputReplacesNoContent() throws IOException {
    InputStream original = System.in;
    try {
      System.setIn(new ByteArrayInputStream(new byte[0]));
      assertEquals(
          """
          Error: Nothing was written, because the change is harmful.
            empty: The change would replace the content of 'cart.yaml' with nothing. \
          That concerns running processes of 'cart'.
          If you intend that, add --allow empty
          """
              + usedNamespace(),
          refused("empty", "config put cart.yaml -").err());
      String json = exits(3, "config", "put", "cart.yaml", "-", "--json").err();
      assertEquals("empty", ApiClient.JSON.readTree(json).path("allow").asText());
      refused("empty,secret", "config put cart.yaml - --allow secret");
      assertFalse(passes("changes").out().contains("ALLOWED"));

      passes("config put cart.yaml - --allow empty");
    } finally {
      System.setIn(original);
    }
    assertEquals("", get("cart.yaml"));
    assertContains("ALLOWED", passes("changes").out());
    assertContains("allowed: empty", passes("changes --diff").out());
  }

  @Test
  void anIncludedFileIsDeletedOnlyOnPurpose() {
    String error = refused("break", "config delete shared/db.yaml").err();
    assertContains("'shared/db.yaml'", error);
    assertContains("'cart'", error);

    passes("config delete shared/db.yaml --allow break");
    given().get(api("/effective/cart")).then().statusCode(422);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "config put pay.yaml DIR/pay.yaml --review",
        "rollout start pay.yaml DIR/pay.yaml --percent 5",
        "apply DIR",
        "apply DIR --steps 10:1h,100",
        "promote --from OTHER pay.yaml"
      })
  void everyWayInPassesTheOption(String template) throws IOException {
    String empty = file("in/pay.yaml", "");
    passes("config put pay.yaml " + empty + " --allow empty");
    put("pay.yaml", "pool: 2\n");
    String other = namespace + "-other";
    passes("namespace create " + other);
    passes("-n " + other + " config put pay.yaml " + empty);
    String line =
        template.replace("OTHER", other).replace("DIR", directory.resolve("in").toString());

    refused("empty", line);
    passes(line + " --allow break,delete --allow empty");
  }

  @Test
  void pruningWithTheWrongDirectoryDeletesNothing() throws IOException {
    String line = "apply " + Files.createDirectory(directory.resolve("in")) + " --prune";
    refused("drop,delete", line);
    file("in/README.txt", "Not the configuration");
    refused("drop,delete", line);

    assertContains("4 deleted", passes(line + " --allow drop,delete").out());
  }

  @ParameterizedTest
  @ValueSource(strings = {"config rollback pay.yaml 2", "config rollback pay.yaml 2 --review"})
  void aRollbackIsNeverEmptyButMayBreak(String line) throws IOException {
    passes("config put pay.yaml " + file("empty", "") + " --allow empty");
    passes("config put pay.yaml " + file("bad", "muster.include: no.yaml") + " --allow break");
    put("pay.yaml", "pool: 2\n");
    String breaking = line.replace(" 2", " 3");
    refused("break", breaking);
    passes(line);
    passes(breaking + " --allow break");
  }

  @Test
  void aRequiredCanaryKeepsWhatWasAllowed() throws IOException {
    passes("namespace set " + namespace + " --steps 10:1h,100 --require-canary");
    String line = "config put pay.yaml " + file("empty", "");

    refused("empty", line);
    assertContains("is rolling out", passes(line + " --allow empty").out());
    assertContains("allowed: empty", passes("request show 1").out());
  }

  @Test
  void aRollbackOfOneApplicationNamesBothWaysToGoOn() throws IOException {
    String line = "rollback --app cart --to " + put("cart.yaml", CART + "good: 1\n");
    put("cart.yaml", CART + "bad: 1\n");
    put("application.yaml", "region: west\n");

    Run real = refused("shared", line);
    assertContains("'pay'", real.err());
    assertContains("add --no-shared.", real.err());
    Run dry = refused("shared", line + " --dry-run");
    assertContains(real.err(), dry.err());
    assertContains("-region: west", dry.out());
    assertContains("not yet applied", passes(line + " --dry-run --allow shared").out());

    passes(line + " --no-shared");
    assertEquals(CART + "good: 1\n", get("cart.yaml"));
    assertEquals("region: west\n", get("application.yaml"));
    passes(line + " --allow shared");
    assertEquals("region: east\n", get("application.yaml"));
  }

  @Test
  void aRebaseDiscardsAColleaguesValueOnlyOnPurpose() throws IOException {
    passes("config put pay.yaml " + file("mine", "pool: 2\n") + " --review");
    put("pay.yaml", "pool: 99\n");

    refused("overwrite", "request rebase 1");
    passes("request rebase 1 --allow overwrite");
    assertContains("allowed: overwrite", passes("request show 1").out());
    passes("request publish 1");
    assertEquals("pool: 2\n", get("pay.yaml"));
  }

  @Test
  void aRequestThatHasBecomeHarmfulSaysHowToPublishIt() throws IOException {
    put("shared/mail.yaml", "smtp: a\n");
    passes("config delete shared/mail.yaml --review");
    put("pay.yaml", "muster.include: shared/mail.yaml\n");

    String shown = passes("request show 1").out();
    assertContains("publish it with --allow break", shown);
    assertFalse(shown.contains("allow="), shown);
    refused("break", "request publish 1");
    passes("request publish 1 --allow break");
  }

  @Test
  void aRestoreShowsItsPlanAndTheRefusal() throws IOException {
    passes("config put pay.yaml " + file("empty", "") + " --allow empty");
    String backup = directory.resolve("backup").toString();
    passes("backup save " + backup);
    put("pay.yaml", "pool: 2\n");
    String line = "restore namespace " + namespace + " " + backup;

    assertContains("-pool: 2", refused("empty", line).out());
    refused("empty", line + " --yes");
    passes(line + " --yes --allow empty");
    assertEquals("", get("pay.yaml"));
  }

  @Test
  void onlyTheHarmsAreAcceptedAndCompleted() {
    assertContains("overwrite", exits(2, "config", "delete", "pay.yaml", "--allow", "all").err());
    assertContains("shared\nsecret", ok("__complete", "zsh", "muster apply . --allow ").out());
  }

  @Test
  void aCheckThatCannotFinishIsNotRepeated() throws IOException {
    byte[] problem =
        """
        {"status": 503, "code": "check-incomplete", "detail":
         "Repeat the request with allow=break, or the command with --allow break."}\
        """
            .getBytes(UTF_8);
    var requests = new AtomicInteger();
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          requests.incrementAndGet();
          exchange.getResponseHeaders().add("Content-Type", "application/problem+json");
          exchange.sendResponseHeaders(503, problem.length);
          exchange.getResponseBody().write(problem);
          exchange.close();
        });
    server.start();
    try {
      String url = "http://127.0.0.1:" + server.getAddress().getPort();
      assertEquals(
          "Error: Repeat the command with --allow break.\n",
          exits(1, "request", "show", "1", "--url", url + "," + url).err());
      assertEquals(1, requests.get());
    } finally {
      server.stop(0);
    }
  }
}
