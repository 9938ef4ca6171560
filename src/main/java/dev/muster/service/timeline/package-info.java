/** Merges changes, the histories of services and operators' actions, and undoes their entries. */
@NullMarked
package dev.muster.service.timeline;

import org.jspecify.annotations.NullMarked;
