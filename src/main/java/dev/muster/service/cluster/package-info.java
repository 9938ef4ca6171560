/** Cluster status and settings. */
@NullMarked
package dev.muster.service.cluster;

import org.jspecify.annotations.NullMarked;
