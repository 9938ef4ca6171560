# Divides the integration tests with the tag "extended" among the stages of .ci/extended.

cluster_stages=(changes bridges security protocols commands kubernetes packaging)

# Prints the classes of one of those stages. The stage "faults" has all other classes.
cluster_tests() {
  case $1 in
    changes) echo GitSourceIT SharedRepositoryIT SpringLabelsIT RolloutIT BakeCommandsIT InterruptedImportIT ;;
    bridges) echo BridgesIT RegionsIT FailoverIT ;;
    security) echo AccessIT AuditIT SecureClusterIT KeyRotationIT PlantedPasswordIT ;;
    protocols) echo ZooKeeperIT AdapterSwitchesIT QuorumLossIT ;;
    commands) echo ClusterFaultsIT RunSignalsIT RecipesIT BasicsTutorialIT ;;
    kubernetes) echo KubernetesIT ChartUpdatesIT MonitoringIT ;;
    packaging) echo NoticesIT SbomIT ReleasedSetupIT ReleasedDataIT ;;
  esac
}
