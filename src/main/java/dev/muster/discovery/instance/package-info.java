/** The model of an instance and its status, and their stored form. */
@NullMarked
package dev.muster.discovery.instance;

import org.jspecify.annotations.NullMarked;
