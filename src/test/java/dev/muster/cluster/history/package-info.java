/**
 * Histories of client operations under faults, and their checkers: one for linearizability and one
 * for each guarantee about watchers, readers and counters.
 */
package dev.muster.cluster.history;
