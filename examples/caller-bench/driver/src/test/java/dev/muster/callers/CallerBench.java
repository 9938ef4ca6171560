package dev.muster.callers;

import dev.muster.callers.Trial.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/**
 * Counts the calls that fail when providers crash, freeze or are replaced. The arguments name the
 * faults, by default all, and the pattern in {@code -Dbench.stacks} selects the stacks. See
 * docs/reference/performance.md.
 */
public final class CallerBench {
  private CallerBench() {}

  public static void main(String[] arguments) throws Exception {
    List<String> known = Stream.of(Fault.values()).map(Fault::service).toList();
    List<String> names = arguments.length == 0 ? known : List.of(arguments);
    if (!known.containsAll(names)) {
      throw new IllegalArgumentException("The faults are " + known + ", not " + names);
    }
    // In the enum's order, because the outage ends the servers.
    List<Fault> faults =
        Stream.of(Fault.values()).filter(fault -> names.contains(fault.service())).toList();
    System.setProperty(Program.POOL_SIZE, "4");
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() ->
                ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));

    List<Trial> trials =
        inParallel(
                Stack.NAMES.stream()
                    .filter(name -> name.matches(System.getProperty("bench.stacks", ".*")))
                    .<Callable<List<Trial>>>map(name -> () -> prepare(name, faults)))
            .stream()
            .flatMap(List::stream)
            .toList();
    trials.forEach(Trial::warmUp);
    for (Fault fault : faults) {
      inParallel(
              trials.stream()
                  .filter(trial -> trial.fault() == fault)
                  .<Callable<String>>map(trial -> trial::run))
          .forEach(System.out::println);
    }
  }

  private static List<Trial> prepare(String name, List<Fault> faults) throws Exception {
    Stack stack = Stack.start(name);
    Program caller = stack.startApplication("caller");
    List<Trial> trials = new ArrayList<>();
    for (Fault fault : faults) {
      trials.add(Trial.prepare(stack, fault, caller));
    }
    return trials;
  }

  private static <T> List<T> inParallel(Stream<Callable<T>> tasks) throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      List<T> results = new ArrayList<>();
      for (Future<T> result : threads.invokeAll(tasks.toList())) {
        results.add(result.get());
      }
      return results;
    } finally {
      threads.shutdown();
    }
  }
}
