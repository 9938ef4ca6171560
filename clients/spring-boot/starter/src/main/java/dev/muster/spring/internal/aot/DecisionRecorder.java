package dev.muster.spring.internal.aot;

import dev.muster.spring.internal.Environments;
import java.lang.StackWalker.StackFrame;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport.ConditionAndOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Finds the decisions that AOT processing takes from the configuration. Not thread-safe. */
final class DecisionRecorder {
  static final String BEAN = "musterDecisionRecorder";

  /** The classes that read values for bean definitions, and do not read them again at a start. */
  private static final Set<String> BUILD_STEPS =
      Set.of(
          "org.springframework.context.annotation.ConfigurationClassPostProcessor",
          "org.springframework.context.annotation.ConditionEvaluator",
          "org.springframework.beans.factory.config.PlaceholderConfigurerSupport",
          "org.springframework.cloud.loadbalancer.aot.LoadBalancerChildContextInitializer");

  /**
   * Muster's own settings, the profiles, and the text of a placeholder with a default value, which
   * Spring looks up before its key.
   */
  private static final Pattern IGNORED =
      Pattern.compile("(muster|spring\\.profiles)\\..*|.*:.*", Pattern.DOTALL);

  private final ConfigurableApplicationContext context;
  private final Set<String> valueKeys = new TreeSet<>();
  private final Set<Decision> conditions = new LinkedHashSet<>();

  private DecisionRecorder(ConfigurableApplicationContext context) {
    this.context = context;
  }

  /** Starts to record the lookups of a context and of its children. */
  static void addTo(ConfigurableApplicationContext context) {
    DecisionRecorder recorder = new DecisionRecorder(context);
    context.getBeanFactory().registerSingleton(BEAN, recorder);
    observe(context.getEnvironment(), recorder::onLookup);
  }

  private static void observe(ConfigurableEnvironment environment, Consumer<String> lookups) {
    environment
        .getPropertySources()
        .addFirst(
            new MapPropertySource(BEAN, Map.of()) {
              @Override
              public @Nullable Object getProperty(String key) {
                if (!IGNORED.matcher(key).matches()) {
                  lookups.accept(key);
                }
                return null;
              }
            });
  }

  /** Leaves the lookups of Spring Boot's conditions to {@link #addConditions}. */
  private void onLookup(String key) {
    List<String> stack =
        StackWalker.getInstance().walk(frames -> frames.map(StackFrame::getClassName).toList());
    if (stack.stream().anyMatch(BUILD_STEPS::contains)
        && !stack.contains(SpringBootCondition.class.getName())) {
      valueKeys.add(key);
    }
  }

  /** Records and returns the conditions of a context that depend on the configuration. */
  List<Decision.Condition> addConditions(ConfigurableListableBeanFactory beans) {
    List<Decision.Condition> added = new ArrayList<>();
    ConditionEvaluationReport.get(beans)
        .getConditionAndOutcomesBySource()
        .forEach((source, outcomes) -> {
          for (ConditionAndOutcome each : outcomes) {
            // While one condition of a source fails, the outcomes of its others do not matter.
            if (outcomes.isFullMatch() || !each.getOutcome().isMatch()) {
              replay(source, each, added);
            }
          }
        });
    conditions.addAll(added);
    return added;
  }

  /**
   * Evaluates a condition again to see its keys. If that does not give the original outcome, as for
   * a condition that also looks for beans, their values are recorded instead.
   */
  private void replay(String source, ConditionAndOutcome original, List<Decision.Condition> added) {
    String type = original.getCondition().getClass().getName();
    boolean isMatch = original.getOutcome().isMatch();
    Set<String> keys = new TreeSet<>();
    ConfigurableEnvironment observed = Environments.copy(context.getEnvironment());
    observe(observed, keys::add);
    if (!new Decision.Condition(type, source, isMatch, List.of()).holdsIn(observed, context)) {
      valueKeys.addAll(keys);
    } else if (!keys.isEmpty()) {
      added.add(new Decision.Condition(type, source, isMatch, List.copyOf(keys)));
    }
  }

  /** Returns what has been recorded so far. */
  Build result() {
    ConfigurableEnvironment environment = context.getEnvironment();
    List<Decision> decisions = new ArrayList<>(conditions);
    valueKeys.forEach(key -> decisions.add(Decision.Value.of(key, environment)));
    return new Build(List.of(environment.getActiveProfiles()), decisions);
  }
}
