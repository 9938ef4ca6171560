package dev.muster.protocol.rest;

import groovy.lang.DelegatingMetaClass;
import groovy.lang.GroovyShell;
import groovy.lang.GroovySystem;
import io.quarkus.test.junit.callback.QuarkusTestBeforeEachCallback;
import io.quarkus.test.junit.callback.QuarkusTestMethodContext;
import io.restassured.RestAssured;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.codehaus.groovy.runtime.InvokerHelper;

/** Removes two costs of REST Assured that together exceed the server's own in these tests. */
public final class RestAssuredSetup implements QuarkusTestBeforeEachCallback {
  static {
    GroovySystem.getMetaClassRegistry().setMetaClass(GroovyShell.class, new CompiledPaths());
  }

  /** Every body is formatted in advance, in case an assertion fails and it has to be logged. */
  @Override
  public void beforeEach(QuarkusTestMethodContext context) {
    RestAssured.config =
        RestAssured.config.logConfig(RestAssured.config.getLogConfig().enablePrettyPrinting(false));
  }

  /** Compiles each JSON path once. REST Assured compiles it, as a Groovy script, at every use. */
  private static final class CompiledPaths extends DelegatingMetaClass {
    private final GroovyShell compiler = new GroovyShell();
    private final Map<String, Class<?>> scripts = new ConcurrentHashMap<>();

    CompiledPaths() {
      super(GroovyShell.class);
    }

    @Override
    public Object invokeMethod(Object shell, String method, Object[] arguments) {
      if (method.equals("evaluate") && arguments[0] instanceof CharSequence path) {
        Class<?> script =
            scripts.computeIfAbsent(path.toString(), text -> compiler.parse(text).getClass());
        return InvokerHelper.createScript(script, ((GroovyShell) shell).getContext()).run();
      }
      return super.invokeMethod(shell, method, arguments);
    }
  }
}
