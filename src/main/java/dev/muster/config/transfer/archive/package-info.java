/**
 * Reads exports of Muster, Nacos, Consul and Apollo and plain zip files, and writes Muster's own
 * format.
 */
@NullMarked
package dev.muster.config.transfer.archive;

import org.jspecify.annotations.NullMarked;
