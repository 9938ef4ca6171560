/**
 * The bridge to a Kubernetes namespace. An {@code Informer} per kind of object feeds three jobs:
 * {@code ServiceInstances} turns endpoints into instances, {@code PodRegistrations} ends the
 * registrations of pods that stop, and {@code ConfigFiller} writes ConfigMaps and Secrets.
 */
@NullMarked
package dev.muster.bridge.kubernetes;

import org.jspecify.annotations.NullMarked;
