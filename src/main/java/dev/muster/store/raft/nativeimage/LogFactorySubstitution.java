package dev.muster.store.raft.nativeimage;

import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import org.jgroups.logging.Log;
import org.jgroups.logging.LogFactory;
import org.jgroups.logging.Slf4jLogImpl;

/** JGroups logs to Slf4j and does not look for Log4j, which would be linked. */
@TargetClass(LogFactory.class)
final class LogFactorySubstitution {
  private LogFactorySubstitution() {}

  @Substitute
  public static Log getLog(Class<?> type) {
    return new Slf4jLogImpl(type);
  }
}
