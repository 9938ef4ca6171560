package dev.muster.config.controller;

import dev.muster.config.controller.HostileWorld.Deployment;
import dev.muster.config.traffic.HiddenHarm;
import dev.muster.config.traffic.SourceCounter;
import dev.muster.config.traffic.SourceNoise;
import java.util.Random;
import java.util.SplittableRandom;

/** What fails inside the processes of one application in a {@link HostileWorld}. */
final class NoisySources {
  private static final long MEAN_OUTAGE_INTERVAL_MILLIS = 2 * 1_440 * HostileWorld.MINUTE;

  private final Deployment deployment;
  private final Random random;
  private final SourceNoise noise;
  private long outageUntilMillis;

  /** What the application's {@link Harm} does to its sources, or null. */
  HiddenHarm hiddenHarm;

  NoisySources(Deployment deployment, long seed) {
    this.deployment = deployment;
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.noise = new SourceNoise(random);
  }

  /** Lets time pass. A dependency behind a fallback may go down for 10 s to 15 minutes. */
  void advance(long nowMillis, long millis) {
    if (random.nextLong(MEAN_OUTAGE_INTERVAL_MILLIS) < millis) {
      outageUntilMillis = nowMillis + (long) (10_000 * Math.pow(90, random.nextDouble()));
    }
    if (nowMillis < outageUntilMillis || noise.runsJob(nowMillis, millis)) {
      deployment.faultMillis = nowMillis;
    }
    deployment.pods.forEach(pod -> pod.sources = (counter, tick) -> count(pod, counter, tick));
  }

  private void count(Pod pod, SourceCounter counter, SourceNoise.Tick tick) {
    noise.addTo(counter, tick, deployment.isInTrouble || tick.nowMillis() < outageUntilMillis);
    if (hiddenHarm != null) {
      hiddenHarm.addTo(counter, tick, deployment.harm != null && deployment.harm.isHeldBy(pod));
    }
  }
}
