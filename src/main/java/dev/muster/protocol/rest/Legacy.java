package dev.muster.protocol.rest;

import dev.muster.protocol.http.HttpCalls;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.RequestPath;
import dev.muster.protocol.rest.binding.Endpoints;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.ServiceOperation;
// LEGACY: compares each migrated endpoint's policy with the URL-based rules it replaces.
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.TreeSet;

@Singleton
public class Legacy {
  @Inject Endpoints endpoints;
  @Inject Recorder recorder;
  @Inject Throttle throttle;

  void begin(RoutingContext context) {
    endpoints
        .find(context.request())
        .ifPresent(
            endpoint -> {
              context.put(
                  "endpoint",
                  endpoint.method().getDeclaringClass().getSimpleName()
                      + "."
                      + endpoint.method().getName());
              if (endpoint.isLegacy()) {
                context.put("legacy", endpoint.method().isAnnotationPresent(Fenced.class));
                recorder.follow(context);
              }
            });
  }

  void admit(RoutingContext context) {
    if (!is(context)) {
      return;
    }
    Call call = HttpCalls.call(context);
    RequestPath path = RequestPath.of(context);
    ServiceOperation operation = call.perform(Action.READ);
    Objects.requireNonNull(AccessRules.of(context, path))
        .forEach(need -> operation.requiring(need.verb(), need.on()));
    call.reauthorize();
    throttle.demandRoom(context, path);
    if (context.request().headers().contains(Fencing.HEADER) && !context.<Boolean>get("legacy")) {
      throw Fencing.notHere();
    }
  }

  public static boolean is(RoutingContext context) {
    return context.get("legacy") != null;
  }

  public static void compare(RoutingContext context, HttpResult result) {
    Call call = HttpCalls.find(context);
    ServiceOperation done = call == null ? null : call.operation();
    if (done == null || is(context) || result.status() == 400) {
      return;
    }
    RequestPath path = RequestPath.of(context);
    var needs = AccessRules.of(context, path);
    if (needs == null) {
      return;
    }
    var rule = AuditRules.of(context.request().method(), path, context.request().query());
    String before =
        rule.action()
            + " audited="
            + !rule.ordinary()
            + new TreeSet<>(needs.stream().map(n -> n.verb() + ":" + n.on()).toList());
    String now =
        done.action().auditName()
            + " audited="
            + done.action().isAlwaysAudited()
            + new TreeSet<>(done.permissions().stream().map(n -> n.verb() + ":" + n.on()).toList());
    if (!before.equals(now)) {
      try {
        Files.writeString(
            java.nio.file.Path.of("target/policy-mismatch.log"),
            "POLICY-MISMATCH "
                + context.get("endpoint")
                + " "
                + done.action()
                + " "
                + context.request().uri()
                + " was "
                + before
                + " is "
                + now
                + "\n",
            StandardOpenOption.CREATE,
            StandardOpenOption.APPEND);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
