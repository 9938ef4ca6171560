package dev.muster.bench;

/** The ways to follow a service during a {@link Storm}. */
@SuppressWarnings("ImmutableEnumChecker") // The watchers are stateless functions.
enum StormProtocol {
  /** Has no watchers, and so shows the cost of the changes and probes. */
  NONE(StormApi.REST, (storm, watcher) -> {}),
  REST(
      StormApi.REST,
      (storm, watcher) ->
          StormHttp.longPoll(
              storm,
              watcher,
              StormApi.NAMESPACE
                  + "/services/"
                  + storm.service
                  + "/instances?health=passing&limit=1000")),
  CONSUL(
      StormApi.CONSUL,
      (storm, watcher) ->
          StormHttp.blockingQuery(
              storm, watcher, "/v1/health/service/" + storm.service + "?passing")),
  NACOS_HTTP(
      StormApi.REST,
      (storm, watcher) ->
          StormHttp.poll(
              storm, watcher, "/nacos/v1/ns/instance/list?serviceName=" + storm.service)),
  NACOS_GRPC(StormApi.REST, StormNacos::subscribe),
  /**
   * Fetches the full registry. The delta would list the instances of the last three minutes' runs.
   */
  EUREKA(StormApi.EUREKA, (storm, watcher) -> StormHttp.poll(storm, watcher, "/eureka/apps/")),
  ZOOKEEPER(StormApi.REST, StormZooKeeper::watch),
  DNS(StormApi.REST, StormDns::poll),
  PROMETHEUS(
      StormApi.REST,
      (storm, watcher) ->
          StormHttp.poll(
              storm, watcher, "/api/v1/prometheus/sd?namespace=default&service=" + storm.service)),
  /** Ten applications share a layer that has a property in place of each instance. */
  EFFECTIVE(
      StormApi.REST,
      (storm, watcher) ->
          StormHttp.longPoll(
              storm,
              watcher,
              StormApi.NAMESPACE
                  + "/effective/app"
                  + watcher % Storm.APPLICATIONS
                  + "?resolve=false"));

  final StormApi api;
  private final Watcher watcher;

  private interface Watcher {
    void start(Storm storm, int watcher);
  }

  StormProtocol(StormApi api, Watcher watcher) {
    this.api = api;
    this.watcher = watcher;
  }

  /** Starts the watcher with this number on the current event loop. */
  void watch(Storm storm, int number) {
    watcher.start(storm, number);
  }
}
