/* Locks the files in the arguments into the page cache, prints a line, and holds them there until its input ends. */
#include <fcntl.h>
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

int main(int count, char **paths) {
    for (int i = 1; i < count; i++) {
        int file = open(paths[i], O_RDONLY);
        off_t size = file < 0 ? 0 : lseek(file, 0, SEEK_END);
        if (size <= 0) continue; /* a merge has replaced it */
        void *start = mmap(NULL, size, PROT_READ, MAP_SHARED, file, 0);
        if (start == MAP_FAILED || mlock(start, size) != 0) {
            perror(paths[i]);
            return 1;
        }
        close(file);
    }
    puts("locked");
    fflush(stdout);
    while (getchar() != EOF) {}
    return 0;
}
