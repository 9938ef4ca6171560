/** The model of an instance and its status. */
@NullMarked
package dev.muster.discovery.instance;

import org.jspecify.annotations.NullMarked;
