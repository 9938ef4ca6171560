/**
 * Integration tests that run the packaged server as real processes, inject faults, and check what
 * the clients observe.
 */
package dev.muster.cluster;
