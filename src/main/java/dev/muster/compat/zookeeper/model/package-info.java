/** What reads and writes of znodes share: paths, visibility, callers, ACLs, quotas and errors. */
@NullMarked
package dev.muster.compat.zookeeper.model;

import org.jspecify.annotations.NullMarked;
