/** What has happened to each service, and how many instances it should have. */
@NullMarked
package dev.muster.discovery.history;

import org.jspecify.annotations.NullMarked;
