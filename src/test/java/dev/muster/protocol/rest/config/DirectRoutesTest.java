package dev.muster.protocol.rest.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.protocol.rest.Http;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the direct route with JAX-RS, which serves a request that has an Origin. */
@QuarkusTest
class DirectRoutesTest {
  private static final String VIA_JAX_RS = "\r\nOrigin: http://localhost";

  @Inject MeterRegistry registry;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          200 | GET | a/b+c                          | Accept-Encoding: gzip
          200 | GET | a/b+c?consistency=linearizable | Muster-Client: cart
          200 | GET | a/b+c                          | Accept: image/png
          200 | GET | a%2Fb%2Bc                      | Accept: */*
          200 | GET | %61/b+c                        | Accept: */*
          400 | GET | a//b+c                         | Accept: */*
          400 | GET | a/../a/b+c                     | Accept: */*
          304 | GET | a/b+c                          | If-None-Match: "REVISION"
          404 | GET | a/missing                      | Accept-Encoding: gzip
          304 | GET | a/b+c                          | If-None-Match: *
          400 | GET | a/b+c                          | If-None-Match: x
          400 | GET | a/b+c                          | Prefer: wait=soon
          400 | GET | a/b+c                          | Muster-Client: a/b
          400 | GET | a/b+c                          | Muster-Labels: zone
          400 | GET | a/b+c                          | Muster-Fence: lock=1
          200 | PUT | a/b+c                          | Content-Type: text/plain
          412 | PUT | a/b+c                          | If-None-Match: *
          400 | PUT | a/b+c                          | Muster-Fence: lock
          415 | PUT | a/b+c                          | Content-Encoding: gzip
          415 | PUT | a/b+c                          | Content-Type: text
          """)
  void respondsLikeJaxRs(int status, String method, String item, String header) throws IOException {
    String namespace = Http.createNamespace();
    String items = Http.API + "/namespaces/" + namespace + "/configs/";
    String created = send("PUT", items + "a/b+c", "Content-Type: text/plain");
    String revision = created.replaceFirst("(?s).*etag: \"(\\d+)\".*", "$1");
    String sent = header.replace("REVISION", revision);

    String direct = send(method, items + item, sent);
    assertTrue(direct.startsWith("HTTP/1.1 " + status), direct);
    assertEquals(send(method, items + item, sent + VIA_JAX_RS), direct);
    assertEquals(
        List.of("/api/v1/namespaces/{namespace}/configs/{item:.+}"),
        registry.find("http.server.requests").timers().stream()
            .map(timer -> String.valueOf(timer.getId().getTag("uri")))
            .filter(uri -> uri.startsWith("/api/") && uri.contains("/configs/"))
            .distinct()
            .toList());
  }

  @ParameterizedTest
  @CsvSource({
    "services/a/instances/x/lease, 404",
    "reports/a/x?revision=1, 404",
    "reports/a/x?revision=0, 400"
  })
  void heartbeatsAndReportsFailLikeJaxRs(String path, int status) throws IOException {
    String namespace = Http.API + "/namespaces/" + Http.createNamespace() + "/";

    String direct = send("PUT", namespace + path, "Muster-Client: cart");

    assertTrue(direct.startsWith("HTTP/1.1 " + status), direct);
    assertEquals(send("PUT", namespace + path, "Muster-Client: cart" + VIA_JAX_RS), direct);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          200 | PUT  | services/a/instances/x%3A1       | {"address":"10.0.0.7","port":1,"ttlSeconds":600}
          400 | PUT  | services/a/instances/x%3A1       | {"address":"10.0.0.7","colour":1}
          400 | PUT  | services/a/instances/x%3A1       | ''
          400 | PUT  | services/a/instances/x+1         | {"address":"10.0.0.7","port":1}
          200 | PUT  | services/a/instances/x:1/lease   | ''
          200 | PUT  | services/a/instances/x%3A1/lease | {"status":"pass"}
          400 | PUT  | services/a/instances/x%3A1/lease | {"status":"well"}
          200 | POST | reports                          | {"reports":[{"name":"none","revision":1}]}
          400 | POST | reports                          | {"reports":[{"revision":1}]}
          400 | POST | reports                          | {"reports":[]}
          400 | POST | reports                          | {
          400 | PUT  | restarts/a/b/consent             | {"run":[]}
          """)
  void readsBodiesLikeJaxRs(int status, String method, String path, String body)
      throws IOException {
    String namespace = Http.API + "/namespaces/" + Http.createNamespace() + "/";
    String headers = "Muster-Client: cart\r\nContent-Type: application/json";
    String instance = "{\"address\":\"10.0.0.7\",\"port\":1,\"ttlSeconds\":600}";
    String created = send("PUT", namespace + "services/a/instances/x:1", headers, instance);
    assertTrue(created.startsWith("HTTP/1.1 201"), created);

    String direct = send(method, namespace + path, headers, body);

    assertTrue(direct.startsWith("HTTP/1.1 " + status), direct);
    assertEquals(send(method, namespace + path, headers + VIA_JAX_RS, body), direct);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          200 | ''                                   | Accept: */*
          200 | ?resolve=false&profile=dev%2Cprod    | Prefer: return=minimal
          200 | ?as=env&consistency=linearizable     | Accept: text/plain
          200 | ?as=spring&rollouts=false            | Accept: application/json
          200 | ?asApplication=true                  | If-None-Match: "1"
          400 | ?resolve=perhaps                     | Accept: */*
          400 | ?as=xml                              | Accept: */*
          400 | ?consistency=some                    | Accept: */*
          400 | ?colour=red                          | Accept: */*
          400 | ''                                   | Muster-Client: a/b
          """)
  void servesEffectiveConfigurationsLikeJaxRs(int status, String query, String header)
      throws IOException {
    String namespace = Http.API + "/namespaces/" + Http.createNamespace();
    send("PUT", namespace + "/configs/app.properties", "Content-Type: text/plain");

    String direct = send("GET", namespace + "/effective/app" + query, header);

    assertTrue(direct.startsWith("HTTP/1.1 " + status), direct);
    assertEquals(send("GET", namespace + "/effective/app" + query, header + VIA_JAX_RS), direct);
  }

  private static String send(String method, String path, String header) throws IOException {
    return send(
        method, path, header, method.equals("PUT") && path.contains("/configs/") ? "text" : "");
  }

  /**
   * Returns the response without the date and the store's revision, which advance by themselves.
   */
  private static String send(String method, String path, String header, String body)
      throws IOException {
    return Http.sendRaw(
            "%s %s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n".formatted(method, path)
                + "%s\r\nContent-Length: %d\r\n\r\n%s".formatted(header, body.length(), body))
        .replaceFirst("Muster-Revision: \\d+", "Muster-Revision: any")
        .replaceFirst("(?m)^date: .*", "date: any")
        // Quarkus leaves this header on a JAX-RS response without a body.
        .replace("content-encoding: identity\r\n", "");
  }
}
