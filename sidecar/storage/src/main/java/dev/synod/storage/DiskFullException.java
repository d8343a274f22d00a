package dev.synod.storage;

import java.io.IOException;

/**
 * There is no space on the disk. When {@link Volume} throws it, nothing was changed or lost, and the call can
 * be repeated once there is space.
 */
public final class DiskFullException extends IOException {
    private static final long serialVersionUID = 1L;

    /**
     * Also thrown by disks.
     *
     * @param what the data that did not fit, with its size
     */
    public DiskFullException(String what) {
        super(what);
    }
}
