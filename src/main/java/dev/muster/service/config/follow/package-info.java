/** Follows the configuration of the Consul or Nacos server that a bridge connects to. */
@NullMarked
package dev.muster.service.config.follow;

import org.jspecify.annotations.NullMarked;
