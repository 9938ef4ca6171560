/**
 * Finds the layers that apply to a client, by Muster's rules or those of Spring Cloud Config
 * Server.
 */
@NullMarked
package dev.muster.config.effective.search;

import org.jspecify.annotations.NullMarked;
