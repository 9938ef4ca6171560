package dev.muster.supervision.restarter;

import dev.muster.supervision.restarter.RollingUpdate.Replica;
import dev.muster.supervision.restarter.RollingUpdate.Service;
import dev.muster.supervision.restarter.World.Content;
import dev.muster.supervision.restarter.World.Phase;
import dev.muster.supervision.restarter.World.Pod;
import dev.muster.supervision.restarter.World.Trait;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * All that can happen next in a {@link World}. The real {@link RollingUpdate} grants and withdraws
 * the permits. A crash is noticed before a process becomes available or ends its drain.
 *
 * @param batch the budget once a process has passed. With 2, four pods stand for many
 * @param isSingle whether the owner accepts an outage
 * @param view what the policy is told of a world. Only a control distorts that
 */
record Moves(int batch, boolean isSingle, UnaryOperator<World> view) {

  record Move(String name, World after) {}

  private Replica replica(World world, Pod pod) {
    Service service = world.works(pod) ? Service.SERVING : Service.DOWN;
    if (world.works(pod) && pod.phase() == Phase.STEADY) {
      service =
          world.isReady(pod) && pod.content() == world.intended
              ? Service.PASSED
              : Service.AVAILABLE;
    }
    String client = Integer.toString(world.pods.indexOf(pod));
    return new Replica(client, service, world.isReady(pod), pod.hasPermit(), isSingle, true);
  }

  /** Returns what Muster, the processes and their supervisor do by themselves. */
  List<Move> steps(World world) {
    World seen = view.apply(world);
    List<Replica> all =
        world.pods.stream().filter(Pod::runs).map(pod -> replica(world, pod)).toList();
    var policy = new RollingUpdate(seen.size, seen.pending, batch, all);
    List<Move> moves = new ArrayList<>();
    BiConsumer<String, Consumer<World>> add =
        (name, change) -> moves.add(new Move(name, world.after(change)));

    List<Pod> distinct = world.pods.stream().distinct().toList();
    for (Replica next :
        policy.next(
            distinct.stream().filter(world::isOutdated).map(pod -> replica(world, pod)).toList())) {
      Pod pod = world.pods.get(Integer.parseInt(next.client()));
      add.accept("permit", w -> w.swap(pod, pod.withPermit(true)));
    }
    Content intended = world.contents.get(world.intended);
    for (Pod pod : distinct) {
      if (pod.trait() == Trait.DEAD) {
        add.accept("crash noticed", w -> w.swap(pod));
      } else if (pod.hasPermit()
          && (!world.isOutdated(pod) || policy.hold(replica(world, pod)) != null)) {
        add.accept("withdrawal", w -> w.swap(pod, pod.withPermit(false)));
      } else if (pod.hasPermit() && !world.hasUnnoticedCrash()) {
        add.accept(
            "exit",
            w -> {
              w.swap(pod, pod.ended(Phase.STARTING));
              w.pending++;
              w.wasted += w.isOutage || intended != Content.GOOD ? 1 : 0;
            });
      }
      if (pod.phase() == Phase.STARTING && !world.isOutage && intended != Content.CANNOT_START) {
        add.accept("start", w -> w.swap(pod, pod.startedOn(w.intended)));
      } else if (pod.phase() != Phase.STEADY && world.works(pod) && !world.hasUnnoticedCrash()) {
        add.accept(
            "30 s",
            w -> {
              w.repay(pod);
              w.swap(pod, pod.in(Phase.STEADY));
            });
      }
    }
    deploy(world, add);
    return moves;
  }

  /**
   * A deployment starts one pod more than desired, and deletes an old one once all new ones work.
   */
  private static void deploy(World world, BiConsumer<String, Consumer<World>> add) {
    if (world.select(Pod::isReplaced).isEmpty()) {
      return;
    } else if (world.count(pod -> pod.trait() != Trait.DEAD) <= world.desired) {
      add.accept("surge", w -> w.pods.add(Pod.NEW));
    } else if (world
        .select(pod -> !pod.isReplaced() && (!world.works(pod) || pod.hasPermit()))
        .isEmpty()) {
      for (Pod pod : world.victims(Pod::isReplaced)) {
        add.accept(
            "old pod deleted",
            w -> {
              if (!w.works(pod)) {
                w.events.replaceAll(
                    each -> each.endsWith("deployment") ? "deployment deletes a down pod" : each);
              }
              w.leave(pod);
            });
      }
    }
  }

  /** Returns what people and the environment may do. */
  static List<Move> events(World world) {
    List<Move> moves = new ArrayList<>();
    BiConsumer<String, Consumer<World>> add =
        (name, change) ->
            moves.add(new Move(name, world.after(change.andThen(w -> w.events.add(name)))));
    for (Content content : Content.values()) {
      add.accept(
          content + " write",
          w -> {
            w.contents.add(content);
            w.intend(w.contents.size() - 1);
          });
    }
    if (world.intended > 0) {
      add.accept("rollback", w -> w.intend(w.intended - 1));
    }
    IntStream.range(0, world.contents.size())
        .filter(each -> world.contents.get(each) == Content.GOOD)
        .forEach(each ->
            add.accept(
                each == 0 ? "revocation" : "fails late", w -> w.contents.set(each, Content.BAD)));
    add.accept("outage", w -> w.isOutage = true);
    add.accept(
        "scale up",
        w -> {
          w.pods.add(Pod.NEW);
          w.desired++;
        });
    // A pod that a deployment or an eviction takes looks like a scale-down, so the floor falls.
    add.accept(
        "deployment",
        w -> {
          w.pods.replaceAll(
              pod -> new Pod(pod.phase(), pod.content(), pod.trait(), pod.hasPermit(), true));
          w.floor--;
        });
    world.select(any -> true).forEach(pod -> ofPod(world, pod, add));
    return moves;
  }

  private static void ofPod(World world, Pod pod, BiConsumer<String, Consumer<World>> add) {
    int loss = world.works(pod) ? 1 : 0;
    if (world.desired > 1) {
      // To Muster, an operator's drain is a scale-down that may take any serving pod.
      String ofVictim = world.works(pod) ? "scale down" : "scale down of a down pod";
      add.accept(
          world.victims(any -> true).contains(pod) ? ofVictim : "drain",
          w -> {
            w.leave(pod);
            w.desired--;
            w.floor -= loss;
          });
    }
    if (pod.phase() == Phase.STARTING) {
      add.accept("unscheduled", w -> w.swap(pod, pod.ended(Phase.UNSCHEDULED)));
      add.accept("start from cache", w -> w.swap(pod, pod.in(Phase.YOUNG)));
    } else if (pod.runs()) {
      add.accept(
          "crash",
          w -> {
            w.swap(pod, pod.ended(Phase.STARTING));
            if (pod.trait() == Trait.NONE) {
              w.pods.add(pod.with(Trait.DEAD));
            }
          });
      add.accept("crash for good", w -> w.swap(pod, pod.ended(Phase.UNSCHEDULED)));
      add.accept("falls sick", w -> w.swap(pod, pod.with(Trait.SICK)));
      add.accept(
          "eviction",
          w -> {
            w.leave(pod, pod.ended(Phase.STARTING));
            w.floor -= loss;
          });
    }
  }
}
