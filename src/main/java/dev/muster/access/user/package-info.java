/** Users, their passwords and their sign-in sessions. */
@NullMarked
package dev.muster.access.user;

import org.jspecify.annotations.NullMarked;
