package io.quorlite.internal.sql.pages;

import java.io.IOException;

/**
 * The pages on which a commit group is built. If the file has no stamp yet, the header fields that each member's SQLite
 * has set by itself read as zeros, so that all intact replicas of a restored database have the same checksum.
 */
record BaseImage(PageImage file) implements PageImage {
    @Override
    public int pageCount() {
        return file.pageCount();
    }

    @Override
    public void read(int page, byte[] target) throws IOException {
        file.read(page, target);
        if (page == 1 && !DatabaseHeader.hasStamp(target)) {
            DatabaseHeader.clearLocalFields(target);
        }
    }
}
