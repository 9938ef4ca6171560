/**
 * The robustness test: one cluster, one seeded schedule of faults, and every workload with its
 * checker at the same time. To test a new guarantee under faults, add a {@link
 * dev.muster.cluster.robustness.CheckedWorkload}.
 */
package dev.muster.cluster.robustness;
