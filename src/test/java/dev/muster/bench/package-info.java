/** Benchmarks, which are run with {@code ./bench} and are not part of the test suite. */
package dev.muster.bench;
